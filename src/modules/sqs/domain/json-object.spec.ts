import { objectIn } from './json-object.js';

describe('the JSON of a request', () => {
  const list = Array.from({ length: 2_000 }, () => 'a\\');

  it('has a limit on its values', () => {
    expect(objectIn(JSON.stringify({ list }))).toBeUndefined();
  });

  it('may have any JSON inside a string', () => {
    const request = { MessageBody: JSON.stringify({ list }) };
    expect(objectIn(JSON.stringify(request))).toEqual(request);
  });
});
