export * from './portable';
export { CommandPalette, type Command } from './command-palette';
export { Crumb } from './crumb';
export { EventLink } from './event-link';
export { FilterEditor } from './filter-editor';
export { Form } from './forms';
export { PagedTable } from './paged-table';
export { ListChanged, ListNotice, Pager } from './pager';
export { marked } from './payload';
export { TopicLink } from './topic-link';
// This `Table` hides the portable one.
export { ChoiceField, SearchField, Table } from './url-controls';
