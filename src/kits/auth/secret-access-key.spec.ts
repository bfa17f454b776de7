import { Cipher } from '#lib/encryption/cipher.js';
import type { KeyState } from '#model/access/key-state.js';
import { secretAccessKeyOf } from './secret-access-key.js';

describe("a key's secret for SQS", () => {
  it('is readable only for its own key, and not after its encryption key was abandoned', () => {
    const cipher = new Cipher(Buffer.alloc(32, 1));
    const key = { uid: 'a', encryptedSecretAccessKey: cipher.encrypt('hush', 'a') } as KeyState;
    expect(secretAccessKeyOf(cipher, key)).toBe('hush');
    expect(secretAccessKeyOf(cipher, { ...key, uid: 'b' })).toBeUndefined();
    expect(secretAccessKeyOf(new Cipher(Buffer.alloc(32, 2)), key)).toBeUndefined();
  });
});
