import type { Schemas } from '../../api/client';
import { fromLocalInput } from '../../lib/format';
import type { Scope } from '../session/abilities';

/** The form of a new key, as typed. */
export interface KeyDraft {
  id: string;
  scopes: Scope[];
  tenant: string;
  topics: string;
  publishTopics: string;
  subscriptions: string;
  /** In the browser's time zone; empty: never. */
  expires: string;
  sqs: boolean;
}

/** The form at its start. */
export const EMPTY_DRAFT: KeyDraft = {
  id: '',
  scopes: [],
  tenant: '',
  topics: '',
  publishTopics: '',
  subscriptions: '',
  expires: '',
  sqs: false,
};

/** The fault of the id, if it has one. */
export const idFault = ({ id }: KeyDraft): string | undefined =>
  /^(?:[a-z0-9][a-z0-9._-]{0,63})?$/.test(id)
    ? undefined
    : 'Use up to 64 of a-z, 0-9, dot, underscore and hyphen. Begin with a letter or digit.';

const namesIn = (text: string): string[] | null => text.match(/[^\s,]+/g);

/** The request for a draft. An admin's key has no limits. */
export function bodyOf({
  id,
  scopes,
  tenant,
  topics,
  publishTopics,
  subscriptions,
  expires,
  sqs,
}: KeyDraft): Schemas['CreateKeyBody'] {
  const limits = {
    tenant: tenant.trim() || null,
    topics: namesIn(topics),
    subscriptions: namesIn(subscriptions),
    ...(scopes.includes('publish') && publishTopics && { publishTopics: namesIn(publishTopics) }),
  };
  return {
    id,
    scopes,
    expiresAt: fromLocalInput(expires),
    sqs,
    ...(scopes.includes('admin') ? {} : limits),
  };
}
