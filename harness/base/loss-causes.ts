/** The causes of lost writes that flatline can recognise, and a system's mitigations for them. */

/**
 * Why acknowledged writes were lost.
 * - `split-brain`: the old leader kept acknowledging writes while another node took over.
 * - `restart-without-data`: the leader came back without its data before another node took over.
 * - `replication-lag`: the leader went down before it had replicated its last writes.
 */
export type WriteLossCause = 'split-brain' | 'restart-without-data' | 'replication-lag';

/** For each cause of lost writes, one sentence about the setting that prevents or limits it. */
export type WriteLossMitigations = Readonly<Partial<Record<WriteLossCause, string>>>;
