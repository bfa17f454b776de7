#!/usr/bin/env bash
# protobufjs 8.8.1 (npm) can give a field the wrong type. Protobuf looks for a name in the field's
# message, and then outwards. protobufjs first searches the messages nested in it, which are not in
# scope. Seen: `Item item` in shop.Order is shop.Order.Refund.Item, not shop.Item. So the bytes of
# an item with the quantity 3 decode, without an error, as {"cents":3}.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts protobufjs@8.8.1
cat > read.js <<'JS'
import protobuf from 'protobufjs';
const { root } = protobuf.parse(`
  syntax = "proto3";
  package shop;
  message Item { int32 quantity = 1; }
  message Order {
    Item item = 1;
    message Refund { message Item { int32 cents = 1; } }
  }`);
const order = root.resolveAll().lookupType('shop.Order');
const decoded = order.decode(Buffer.from('0a020803', 'hex'));
console.log(order.fields.item.resolvedType.fullName, JSON.stringify(decoded));
JS
seen=$(node read.js)
echo "node $(node --version), protobufjs 8.8.1: $seen"
[ "$seen" = '.shop.Order.Refund.Item {"item":{"cents":3}}' ] || { echo 'This has changed.'; exit 1; }
