import { registerErrorTranslator, translateError } from './error-translators.js';

describe('error translators', () => {
  it('replace the errors that they recognise, until they are removed', () => {
    const known = new Error('driver');
    const meant = new Error('meant');
    const remove = registerErrorTranslator((error) => (error === known ? meant : error));
    expect(translateError(known)).toBe(meant);
    expect(translateError(meant)).toBe(meant);
    remove();
    expect(translateError(known)).toBe(known);
  });
});
