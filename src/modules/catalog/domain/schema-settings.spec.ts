import { schemaCheckingOf } from '#model/topics/topic-state.js';
import { SchemaSettingsConflict } from './catalog.errors.js';
import { schemaSettings } from './schema-settings.js';

const strictest = schemaSettings({ requireSchemas: true });

describe('the schema settings of a topic', () => {
  it.each([
    [{}, 'off', 'require'],
    [{ checkSchemas: true }, 'check', 'require'],
    [{ enforceSchemas: true }, 'enforce', 'require'],
    [{ requireSchemas: true }, 'require', 'require'],
    [{ requireSchemas: false }, 'off', 'enforce'],
    [{ enforceSchemas: false }, 'off', 'check'],
    [{ checkSchemas: false }, 'off', 'off'],
  ])('%j give a new topic %s, and the strictest topic %s', (input, created, changed) => {
    expect(schemaCheckingOf(schemaSettings(input))).toBe(created);
    expect(schemaCheckingOf(schemaSettings(input, strictest))).toBe(changed);
  });

  it('must not contradict each other', () => {
    const input = { checkSchemas: false, requireSchemas: true };
    expect(() => schemaSettings(input)).toThrow(SchemaSettingsConflict);
  });
});
