/** A command that makes a request of this Millrace, with the key in `$KEY`. */
export function curl(method: string, path: string, body: object): string {
  return [
    `curl -X ${method} '${location.origin}${path}'`,
    '-H "Authorization: Bearer $KEY" -H "Content-Type: application/json"',
    `-d '${JSON.stringify(body).replaceAll("'", String.raw`'\''`)}'`,
  ].join(' \\\n  ');
}
