#!/usr/bin/env bash
# @asyncapi/modelina 5.10.1 (npm) generates TypeScript from JSON Schema. One property has the enum
# [true], and another the enum ["a", null]. Expected: types that hold true and null. Seen: enums with
# the texts "true" and "null", which no valid message contains, and no warning. With `const: true`,
# the property is a boolean.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --ignore-scripts --prefix . @asyncapi/modelina@5.10.1
cat > generate.cjs <<'JS'
const { TypeScriptGenerator } = require('@asyncapi/modelina');
const properties = {
  listed: { type: 'boolean', enum: [true] },
  constant: { type: 'boolean', const: true },
  reason: { type: ['string', 'null'], enum: ['a', null] },
};
new TypeScriptGenerator({ modelType: 'interface' })
  .generate({ title: 'Reply', type: 'object', properties })
  .then((models) => models.forEach(({ result }) => console.log(result)));
JS
node generate.cjs | tee types.ts
grep -q '= "true"' types.ts && grep -q "= 'null'" types.ts && grep -qE 'constant\?: (boolean|true)' types.ts ||
  { echo 'This has changed.'; exit 1; }
