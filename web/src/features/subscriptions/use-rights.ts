import { useSession } from '../session/session';

/** The key's rights that concern the definition of subscriptions. */
export function useRights() {
  const { can, tenant, topics, subscriptions } = useSession();
  return {
    tenant,
    /** The only ids that the key may use; null: all. */
    ids: subscriptions,
    creates: can('manage') && topics?.length !== 0 && subscriptions?.length !== 0,
    reads: (topic: string) => can('browse') && (topics?.includes(topic) ?? true),
  };
}
