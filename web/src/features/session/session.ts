import { queryOptions, useSuspenseQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { abilitiesOf, type Abilities, type Session } from './abilities';

/** The browser's session, or null. The rights of a key never change, so it is read once. */
export const sessionQuery = queryOptions({
  queryKey: ['session'],
  queryFn: async (): Promise<Session | null> => (await api('GET', '/v1/session')) ?? null,
  staleTime: Infinity,
});

/** The page for single sign-on, if the installation has an identity provider. */
export const signInQuery = queryOptions({
  queryKey: ['sign-in'],
  queryFn: () => api('GET', '/v1/sign-in'),
  staleTime: Infinity,
});

/** The session of a page below `appRoute`, and what it allows. */
export function useSession(): Session & Abilities {
  const { data: session } = useSuspenseQuery(sessionQuery);
  if (!session) throw new Error('The session has ended. Sign in again.');
  return { ...session, ...abilitiesOf(session) };
}
