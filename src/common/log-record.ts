/** The fields that every JSON line in the log of a member has. The server writes them, and `kubectl zab logs` reads them. */
export interface LogRecord {
  /** As `info` or `warn`. */
  readonly level: string;
  readonly serverId: number;
  /** Lines of the audit log have none. */
  readonly msg?: string;
}
