import { readJson } from '../lib/json';
import { indentJson } from '../lib/json-tokens';
import { Button } from './button';
import { Field, type FieldTexts } from './fields';

/** The value is text; `readJson` parses it. */
export interface JsonEditorProps extends FieldTexts {
  value: string;
  onChange: (text: string) => void;
  rows?: number;
  placeholder?: string;
}

/** An editor that checks the syntax as one types. It shows `error` once the syntax is right. */
export function JsonEditor({ label, hint, error, value, onChange, ...area }: JsonEditorProps) {
  const json = readJson(value);
  return (
    <div className="json-editor">
      <Field label={label} hint={hint} error={json.error ?? error}>
        {(control) => (
          <textarea
            className="mono"
            rows={10}
            spellCheck={false}
            autoCapitalize="off"
            value={value}
            onChange={(event) => onChange(event.target.value)}
            {...control}
            {...area}
          />
        )}
      </Field>
      {json.value !== undefined && (
        <Button variant="quiet" onClick={() => onChange(indentJson(value))}>
          Indent
        </Button>
      )}
    </div>
  );
}
