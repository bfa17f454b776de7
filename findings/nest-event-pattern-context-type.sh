#!/usr/bin/env bash
# @nestjs/microservices 12.1.1 (npm) has a typed overload of @EventPattern, which TypeScript picks
# for every string, also without a map of events. It wants further parameters of type `unknown`.
# Expected: the usual handler with `@Ctx() context: KafkaContext` compiles under `strict`, as on
# Nest 11. Seen: error TS1241 on Nest 12. `@EventPattern<string>('orders')` compiles on both.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
echo '{"private":true,"type":"module"}' > package.json
npm install --silent --no-audit --no-fund --legacy-peer-deps typescript@6.0.3 \
  nest11@npm:@nestjs/microservices@11.2.12 nest12@npm:@nestjs/microservices@12.1.1
for nest in nest11 nest12; do
  for form in plain string; do
    cat > "$nest-$form.ts" <<TS
import { Ctx, EventPattern, KafkaContext, Payload } from '$nest';
export class Orders {
  @EventPattern$([ $form = plain ] || echo '<string>')('orders')
  onOrder(@Payload() order: { id: string }, @Ctx() context: KafkaContext) {}
}
TS
  done
done
errors=$(npx tsc --noEmit --strict --experimentalDecorators --skipLibCheck --module nodenext ./*.ts || true)
seen=$(sed -nE 's/^(nest[^(]+)\(.*error (TS[0-9]+).*/\1 \2/p' <<< "$errors")
echo "TypeScript 6.0.3, @nestjs/microservices 11.2.12 and 12.1.1: ${seen:-no errors}"
[ "$seen" = 'nest12-plain.ts TS1241' ] || { echo 'This has changed.'; exit 1; }
