import { useQuery } from '@tanstack/react-query';
import { Button, Loaded, Notice } from '../../../components';
import type { Subscription } from '../queries';
import { settingsOf } from './model/draft';
import { textOf, type Texts } from './model/setting';
import { versionQuery, type Version } from './version-query';

/** The other change in sentences, without the values of headers. */
function differences(old: Subscription, now: Subscription, edits: Texts): string[] {
  const settings = settingsOf(now.kind)
    .filter((setting) => textOf(setting, old) !== textOf(setting, now))
    .map((setting) => {
      const clash = edits[setting.path] === undefined ? '' : ' Your value would replace it.';
      return `${setting.label} is now ${textOf(setting, now) || 'empty'}.${clash}`;
    });
  const headers = Object.keys({ ...old.webhook?.headers, ...now.webhook?.headers })
    .filter((name) => old.webhook?.headers[name] !== now.webhook?.headers[name])
    .map((name) => `The header ${name} was ${now.webhook?.headers[name] ? 'added' : 'removed'}.`);
  const status = old.status === now.status ? [] : [`The status is now ${now.status}.`];
  const all = [...settings, ...headers, ...status];
  return all.length > 0
    ? all
    : ["No visible setting differs. A secret or a header's value may have changed."];
}

/** Explains why `If-Match` has failed, and offers to continue from the present version. */
export function Conflict(props: {
  version: Version;
  edits: Texts;
  onAdopt: (newer: Version) => void;
}) {
  const { body: old, etag } = props.version;
  const query = useQuery(versionQuery(old.id, etag));
  const newer = query.data?.body.uid === old.uid ? query.data : undefined;
  return (
    <Notice
      tone="bad"
      title="Your changes were not saved, because the subscription changed while you were editing."
      action={
        newer && <Button onClick={() => props.onAdopt(newer)}>Load it and keep my changes</Button>
      }
    >
      <Loaded query={query} what="the other change">
        {({ body }) =>
          newer ? (
            <ul>
              {differences(old, body, props.edits).map((line) => (
                <li key={line}>{line}</li>
              ))}
            </ul>
          ) : (
            'It was deleted and created again. Reload the page to change the new one.'
          )
        }
      </Loaded>
    </Notice>
  );
}
