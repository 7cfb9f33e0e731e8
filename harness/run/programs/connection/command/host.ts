/** What the process of a role does for a command: it runs it, measures it and injects its faults. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import type { TimeSpan } from '../../../../trace/timeline.ts';
import type { RoleStart, RoleUsage } from '../role-messages.ts';
import type { AddressChannel } from './address-channel.ts';
import { LiveCommand } from './live.ts';
import { CommandMeter } from './meter.ts';
import type { CommandSupervisor } from './supervisor.ts';
import { CommandWallClock } from './wall-clock.ts';

/** A sample of a JVM takes about a millisecond. A judgement call. */
const SAMPLE_PERIOD_MS: Ms = 250;

export class CommandHost {
  /** As of the latest `measure`. */
  usage: RoleUsage | undefined;
  readonly #listeningPort: number | undefined;
  readonly #wallClock: CommandWallClock | undefined;
  readonly #meter = new CommandMeter(() => this.#listProcesses());
  #command: LiveCommand | undefined;
  #sampling: NodeJS.Timeout | undefined;
  #wallClockOffset: Ms = 0;

  constructor(role: ConnectionRole, { address, wallClockLibrary }: RoleStart) {
    this.#listeningPort = role === 'server' ? address.port : undefined;
    this.#wallClock = wallClockLibrary === undefined ? undefined : new CommandWallClock(wallClockLibrary);
  }

  get recentWaits(): readonly TimeSpan[] {
    return this.#meter.waits.spans;
  }

  /** Resolves when the command has shut down. */
  run(supervisor: CommandSupervisor, channel: AddressChannel): Promise<void> {
    this.#command = new LiveCommand(
      supervisor,
      this.#wallClock?.environment ?? {},
      this.#listeningPort,
      channel,
    );
    return supervisor.run(this.#command);
  }

  /** Updates `usage`. Waits for a core count from the first call. */
  measure(): void {
    this.usage = this.#meter.readUsage(performance.now());
    this.#sampling ??= setInterval(() => this.#meter.sample(performance.now()), SAMPLE_PERIOD_MS).unref();
  }

  terminate(): void {
    this.#command?.terminate();
  }

  stepWallClock(by: Ms): void {
    this.#wallClockOffset += by;
    this.#wallClock?.setOffset(this.#wallClockOffset);
  }

  explainIfClockUnreachable(): string | undefined {
    if (!this.#wallClock) return 'its library was not loaded';
    return this.#wallClock.explainIfUnreachable(this.#listProcesses());
  }

  #listProcesses(): number[] {
    return this.#command?.listProcesses() ?? [];
  }
}
