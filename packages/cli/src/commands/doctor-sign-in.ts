import { MillraceError } from '@millrace/client';

import { failureOf } from '../failure.js';
import type { Session } from '../session.js';

/** Lets the server try its identity provider. There is no check without one, or without `admin`. */
export async function checkSignIn(session: Session) {
  const name = 'sign-in';
  try {
    return [{ name, ...(await session.request('GET', '/v1/sign-in/check', { retry: false })) }];
  } catch (error) {
    if (!(error instanceof MillraceError)) throw error;
    if (error.status === 403 || error.status === 404) return [];
    return [{ name, ok: false, detail: failureOf(error).message }];
  }
}
