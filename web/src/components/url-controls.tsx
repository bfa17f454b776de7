import { useState } from 'react';
import { useParam, useSetParams } from '../hooks/use-param';
import { SearchInput } from './fields';
import { SelectField } from './select';
import { Table as PlainTable, type TableProps } from './table';

/** An input that writes a search parameter as one types. */
export function SearchField(props: { label: string; param?: string; placeholder?: string }) {
  const { param = 'q', ...field } = props;
  const [value = ''] = useParam(param);
  const setParams = useSetParams();
  // The URL follows a moment later, which would move the caret.
  const [typed, setTyped] = useState<string>();
  if (typed === value) setTyped(undefined);
  return (
    <SearchInput
      value={typed ?? value}
      onChange={(text) => {
        setTyped(text);
        setParams({ [param]: text }, { replace: true });
      }}
      {...field}
    />
  );
}

/** A choice that writes a search parameter. */
export function ChoiceField(props: {
  label: string;
  param: string;
  options: Record<string, string>;
}) {
  const [value = '', setValue] = useParam(props.param);
  const options = { '': 'All', ...props.options };
  return (
    <SelectField inline label={props.label} value={value} onChange={setValue} options={options} />
  );
}

interface UrlSorting {
  /** Default: `sort`. */
  sortParam?: string;
  /** The order of the rows when the URL names none. */
  defaultSort?: string;
}

/** A table whose order is a search parameter. */
export function Table<Row>(props: Omit<TableProps<Row>, 'sort' | 'onSort'> & UrlSorting) {
  const { sortParam = 'sort', defaultSort, ...table } = props;
  const [sort = defaultSort, setSort] = useParam(sortParam);
  return <PlainTable sort={sort} onSort={setSort} {...table} />;
}
