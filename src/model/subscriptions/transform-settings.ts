/** The fields of a transform. `compileTransform` checks their values. */
import * as s from '#lib/json/schema.js';

/** The fields that remove parts of the data. */
export const cutFields = s.settings({
  omit: s.array(s.string(), 'Paths to remove from the data. A name also passes through arrays.'),
  keep: s.array(s.string(), 'The only paths that stay in the data. Not with `omit`.'),
});

/** The transform of a subscription. */
export const transformSchema = s.nullable(
  s.closed({
    ...cutFields,
    ...s.settings({
      body: s.anyObject(
        "A template for a webhook's body. Its strings can contain placeholders, such as `{{type}}` and `{{data.total}}`.",
      ),
    }),
  }),
  'Shapes the payload of each event that the subscription delivers.',
);
