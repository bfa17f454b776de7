import { ClusterInspector } from '#kafka/client/inspect/cluster-inspector.js';
import { describePermission, ownPermissions } from '#kafka/client/inspect/read-permissions.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { ClusterOptions } from '#kafka/client/network/connection-options.js';

/**
 * A sentence that names the permissions which a start needs and Kafka does not grant. A process
 * that cannot start cannot answer `millrace doctor`.
 * @returns undefined if none is missing, or if Kafka does not respond: the start reports that
 */
export async function describeMissingPermissions(
  kafka: ClusterOptions & { readonly prefix: string },
): Promise<string | undefined> {
  const inspector = new ClusterInspector(kafka);
  try {
    const { missing } = await inspector.permissions(ownPermissions(kafka.prefix));
    if (missing.length === 0) return undefined;
    return `Millrace's Kafka user lacks ${missing.map(describePermission).join(', and ')}. docs/kafka/permissions.md lists the ACLs.`;
  } catch (error) {
    if (error instanceof LogUnavailable) return undefined;
    throw error;
  } finally {
    inspector.close();
  }
}
