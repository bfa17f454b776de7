import { readJson } from '../lib/json';
import { Button } from './button';
import { JsonEditor, type JsonEditorProps } from './json-editor';

const CONDITIONS = {
  'Type is': { exact: { type: 'order.created' } },
  'Type is one of': { exact: { type: ['order.paid', 'order.refunded'] } },
  'Type starts with': { prefix: { type: 'order.' } },
  'Payload field is': { data: { exact: { 'customer.country': 'NL' } } },
  'Number is at least': { data: { gte: { total: 100 } } },
  'Array contains': { data: { arrayContains: { tags: 'urgent' } } },
};

function withCondition(filter: unknown, condition: object): object {
  if (!filter) return condition;
  const { all } = filter as { all?: unknown };
  return { all: [...(Array.isArray(all) ? all : [filter]), condition] };
}

/** Edits a filter as JSON text, with examples to add. Pass Millrace's objection as `error`. */
export function FilterEditor(props: Omit<JsonEditorProps, 'label'> & { label?: string }) {
  const { value, error } = readJson(props.value);
  return (
    <div className="filter-editor">
      <JsonEditor
        label="Filter"
        rows={Math.min(14, Math.max(3, props.value.split('\n').length))}
        hint="Use exact, prefix, suffix, data, all, any and not. In data also exists, gt, gte, lt, lte, arrayContains and elemMatch. An empty filter matches every event."
        {...props}
      />
      <div className="row small">
        <span className="muted">Add an example:</span>
        {Object.entries(CONDITIONS).map(([name, condition]) => (
          <Button
            key={name}
            disabled={error !== undefined}
            onClick={() => props.onChange(JSON.stringify(withCondition(value, condition)))}
          >
            {name}
          </Button>
        ))}
      </div>
    </div>
  );
}
