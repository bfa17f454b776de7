import { LRUCache } from 'lru-cache';
import type { buildConnector } from 'undici';

import { PooledConnections, type PoolServices } from './pooled-connections.js';
import { certificateGroups, connectionLifetimeMs } from './send-limits.js';
import { SingleConnections } from './single-connections.js';
import type { ClientTls } from './webhook-target.js';

/**
 * Connections that present the same client certificate, or none. Their connector caches the TLS
 * sessions.
 */
interface ConnectionGroup {
  readonly connect: buildConnector.connector;
  readonly pooled: PooledConnections;
  readonly single: SingleConnections;
}

/**
 * The connections of all webhooks. A receiver identifies a client by its connection or by the TLS
 * session that it resumes. So each webhook with a client certificate has its own group of
 * connections, and all other webhooks share one group.
 */
export class Connections {
  private readonly shared: ConnectionGroup;
  /**
   * Nothing tells this class that a subscription has changed or ended, so a group expires after the
   * lifetime of a connection.
   */
  private readonly byCertificate = new LRUCache<string, ConnectionGroup>({
    max: certificateGroups,
    ttl: connectionLifetimeMs,
    ttlAutopurge: true,
    dispose: (group) => void this.closeGroup(group),
  });
  /** Includes the groups that take no more requests, until their last request has ended. */
  private readonly open = new Set<ConnectionGroup>();

  constructor(
    private readonly connectorFor: (pem?: ClientTls['pem']) => buildConnector.connector,
    private readonly services: PoolServices,
  ) {
    this.shared = this.openGroup();
  }

  /**
   * The connections for a client certificate, or the shared ones if there is none. Opens the group
   * if needed. Use it at once and do not keep it, because it may be closed later.
   */
  of(tls: ClientTls | undefined): ConnectionGroup {
    if (tls === undefined) return this.shared;
    return this.byCertificate.get(tls.id) ?? this.openGroupFor(tls);
  }

  /**
   * The connections for a client certificate (or the shared ones), for callers that only inspect
   * them. Returns undefined instead of opening a group.
   */
  existing(tls: ClientTls | undefined): ConnectionGroup | undefined {
    return tls === undefined ? this.shared : this.byCertificate.peek(tls.id);
  }

  /** Waits for running requests, then closes all connections. */
  async close(): Promise<void> {
    // An attempt that is repeated meanwhile may open a group.
    for (const group of this.open) await this.closeGroup(group);
  }

  private openGroupFor({ id, pem }: ClientTls): ConnectionGroup {
    const group = this.openGroup(pem);
    this.byCertificate.set(id, group);
    return group;
  }

  private openGroup(pem?: ClientTls['pem']): ConnectionGroup {
    const connect = this.connectorFor(pem);
    const pooled = new PooledConnections(connect, this.services);
    const group = { connect, pooled, single: new SingleConnections(connect) };
    this.open.add(group);
    return group;
  }

  private async closeGroup(group: ConnectionGroup): Promise<void> {
    await group.pooled.close();
    // An attempt may have moved from a pooled connection to a single-use one, so those close last.
    await group.single.close();
    this.open.delete(group);
  }
}
