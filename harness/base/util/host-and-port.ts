/** Converts between a host with its port and the text form `db:6379` or `[::1]:6379`. */

export interface HostAndPort {
  /** A host name or an IP address. An IPv6 address has no brackets. */
  readonly address: string;
  readonly port: number;
}

/** Splits `db`, `db:6379`, `[::1]` or `[::1]:6379`. An IPv6 address without brackets has no port. */
export function splitHostAndPort(text: string, defaultPort: number): HostAndPort {
  const [, ipv6, name, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d*))?$/.exec(text) ?? [];
  return { address: ipv6 ?? name ?? text, port: port ? Number(port) : defaultPort };
}

export function formatHostAndPort({ address, port }: HostAndPort): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}
