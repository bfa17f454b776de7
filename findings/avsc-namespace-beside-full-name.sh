#!/usr/bin/env bash
# avsc 5.7.9 (npm) passes a namespace on that Avro ignores. The specification (1.12, "Names") ignores
# a record's `namespace` if its name has a dot, and a nested type takes the namespace of the
# enclosing name. avsc names the record correctly, but gives the ignored namespace to nested types.
# Seen: the enum inside shop.Order is `ignored.State`, and a reference to shop.State is refused.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund avsc@5.7.9
cat > parse.js <<'JS'
import avsc from 'avsc';
const state = { name: 'state', type: { type: 'enum', name: 'State', symbols: ['OPEN'] } };
const order = (...fields) =>
  avsc.Type.forSchema({ type: 'record', name: 'shop.Order', namespace: 'ignored', fields });
const seen = [order(state).name, order(state).fields[0].type.name];
try {
  order(state, { name: 'before', type: 'shop.State' });
} catch (error) {
  seen.push(error.message);
}
console.log(seen.join(', '));
JS
seen=$(node parse.js)
echo "node $(node --version), avsc 5.7.9: $seen"
[ "$seen" = 'shop.Order, ignored.State, undefined type name: shop.State' ] || { echo 'This has changed.'; exit 1; }
