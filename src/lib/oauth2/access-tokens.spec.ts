import { setImmediate as nextTurn } from 'node:timers/promises';

import { AccessTokens, type AccessToken } from './access-tokens.js';

/** Tokens that last 100 s, and are named after the number of their request. */
function issuer() {
  const state = { seconds: 0, requests: 0, isDown: false };
  const request = async () => {
    state.requests += 1;
    return state.isDown ? { error: 'Down.' } : { value: `${state.requests}`, lifetimeMs: 100_000 };
  };
  const clock = { now: () => new Date(0), monotonicMs: () => state.seconds * 1_000 };
  const tokens = new AccessTokens<{ error: string }>(request, clock);
  const at = async (seconds: number): Promise<string> => {
    state.seconds = seconds;
    const token = await tokens.current();
    await nextTurn();
    return 'error' in token ? 'failed' : token.value;
  };
  const refuseAt = async (seconds: number): Promise<string> => {
    state.seconds = seconds;
    tokens.discard((await tokens.current()) as AccessToken);
    return at(seconds);
  };
  return { state, at, refuseAt, tokens };
}

describe('an access token', () => {
  it('is renewed before it expires, while it is still used', async () => {
    const { at } = issuer();
    expect([await at(0), await at(74), await at(75), await at(75)]).toEqual(['1', '1', '1', '2']);
    expect(await at(75 + 90)).toBe('3');
  });

  it('outlasts a failed renewal, which is repeated at most once a second', async () => {
    const { state, at } = issuer();
    await at(0);
    state.isDown = true;
    expect([await at(89), await at(89.5)]).toEqual(['1', '1']);
    expect([await at(90), await at(90.5), state.requests]).toEqual(['failed', 'failed', 3]);
    state.isDown = false;
    expect(await at(91)).toBe('4');
  });

  it('is worth keeping only while it may be used', async () => {
    const { state, at, tokens } = issuer();
    expect([tokens.hasToken, await at(0), tokens.hasToken]).toEqual([false, '1', true]);
    state.seconds = 90;
    expect(tokens.hasToken).toBe(false);
  });

  it('is replaced after a refusal at most every ten seconds', async () => {
    const { refuseAt } = issuer();
    expect([await refuseAt(0), await refuseAt(9), await refuseAt(10)]).toEqual(['2', '2', '3']);
  });
});
