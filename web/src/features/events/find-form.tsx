import { useState } from 'react';
import { Button, DateTimeField, TextField } from '../../components';
import { fromLocalInput, toLocalInput } from '../../lib/format';
import { useSession } from '../session/session';
import type { Search } from './queries';

/** The first field that Millrace would reject, with the reason. */
export function faultsOf(
  { messageId, topic }: Search,
  readsTopic: (name: string) => boolean,
): Partial<Search> | undefined {
  if (!/^msg_[a-z2-7]{26}$/.test(messageId))
    return { messageId: 'A message id is msg_ and 26 characters from a-z and 2-7.' };
  return topic && !readsTopic(topic) ? { topic: 'Your key may not read this topic.' } : undefined;
}

const draftOf = (search: Search) => ({
  origin: JSON.stringify(search),
  messageId: search.messageId,
  topic: search.topic ?? '',
  from: toLocalInput(search.from),
  to: toLocalInput(search.to),
});

/** The fields of a search. They follow the URL's search when that changes. */
export function FindForm({
  search,
  onSearch,
}: {
  search: Search;
  onSearch: (search: Search) => void;
}) {
  const { readsTopic } = useSession();
  const [draft, setDraft] = useState(() => draftOf(search));
  if (draft.origin !== JSON.stringify(search)) setDraft(draftOf(search));
  const faults = search.messageId ? faultsOf(search, readsTopic) : undefined;
  const field = (name: keyof Search) => ({
    value: draft[name],
    error: draft[name] === search[name] && faults?.[name],
    onChange: (value: string) => setDraft({ ...draft, [name]: value }),
  });
  return (
    <form
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        onSearch({
          messageId: draft.messageId.trim(),
          topic: draft.topic.trim() || undefined,
          from: fromLocalInput(draft.from),
          to: fromLocalInput(draft.to),
        });
      }}
    >
      <TextField
        label="Message id"
        hint="A webhook has it in the header webhook-id. Publishers, readers and workers get it as messageId."
        placeholder="msg_…"
        required
        {...field('messageId')}
      />
      <div className="columns">
        <TextField label="Topic" hint="Default: all. One topic is faster." {...field('topic')} />
        <DateTimeField label="From" hint="Default: 24 hours before the end." {...field('from')} />
        <DateTimeField label="Until" hint="Default: now." {...field('to')} />
      </div>
      <div>
        <Button type="submit" variant="primary">
          Search
        </Button>
      </div>
    </form>
  );
}
