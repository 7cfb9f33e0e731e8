/** Separates the reasons of a scenario that was skipped for several, which results store as one text. */
export const SKIP_REASON_SEPARATOR = '; and ';
