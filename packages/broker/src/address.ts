/** A host name or an IP address, without brackets, and a TCP port. */
export interface Address {
  readonly host: string;
  readonly port: number;
}
