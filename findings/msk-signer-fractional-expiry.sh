#!/usr/bin/env bash
# aws-msk-iam-sasl-signer-js 1.0.3 (npm) is AWS's own maker of tokens for Amazon MSK. Signature
# Version 4 defines X-Amz-Expires as a whole number of seconds. Expected: 599 for credentials that
# end in 599.5 s. Seen: 599.5. So the tokens of a role's last 15 minutes have a fraction. With an
# hour left, it is 900. MSK was not asked what it makes of that. The clock is held still here.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . aws-msk-iam-sasl-signer-js@1.0.3
cat > run.cjs <<'JS'
const { generateAuthTokenFromCredentialsProvider } = require('aws-msk-iam-sasl-signer-js');
const now = Date.now();
Date.now = () => now;
async function expiresWith(leftMs) {
  const expiration = new Date(now + leftMs);
  const { token } = await generateAuthTokenFromCredentialsProvider({
    region: 'eu-central-1',
    awsCredentialsProvider: async () => ({ accessKeyId: 'a', secretAccessKey: 'b', expiration }),
  });
  return new URL(Buffer.from(token, 'base64url').toString()).searchParams.get('X-Amz-Expires');
}
Promise.all([3_600_000, 599_500].map(expiresWith)).then((both) => console.log(both.join(' and ')));
JS
seen=$(NODE_NO_WARNINGS=1 node run.cjs)
echo "aws-msk-iam-sasl-signer-js 1.0.3 signs X-Amz-Expires: $seen"
[ "$seen" = '900 and 599.5' ] || { echo 'This has changed.'; exit 1; }
