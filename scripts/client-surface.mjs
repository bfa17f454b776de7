/**
 * Prints what `@millrace/client` exports. Most of its types are derived from the OpenAPI document, so
 * this asks the compiler for their fields. A report of declarations would miss a change of those.
 */
import { join } from 'node:path';
import ts from 'typescript';
import { ENTRIES } from './build/package.mjs';

const source = join(import.meta.dirname, '../packages/client/src');
const fileOf = (entry) => join(source, `${entry}.ts`);
const program = ts.createProgram(ENTRIES.client.map(fileOf), {
  strict: true,
  module: ts.ModuleKind.NodeNext,
  types: [],
});
const checker = program.getTypeChecker();
const { NoTruncation, UseAliasDefinedOutsideCurrentScope, InTypeAlias } = ts.TypeFormatFlags;
/** openapi.generated.ts shows the changes of these. */
const GENERATED = ['components', 'paths', 'PathOf'];

const textOf = (type, flags = 0) =>
  checker.typeToString(type, undefined, NoTruncation | UseAliasDefinedOutsideCurrentScope | flags);
const sorted = (symbols) => symbols.toSorted((one, other) => (one.name < other.name ? -1 : 1));

const isPublic = ({ name, declarations: [first] = [] }) =>
  /^[a-z]/i.test(name) &&
  (!first ||
    (!program.isSourceFileDefaultLibrary(first.getSourceFile()) &&
      !(ts.getCombinedModifierFlags(first) & ts.ModifierFlags.NonPublicAccessibilityModifier)));

function print(name, type, indent = '') {
  // A member is opened only if it is a group of methods, such as `topics`.
  const opens = indent ? type.symbol?.flags & ts.SymbolFlags.ObjectLiteral : !type.isUnion();
  const members = opens ? sorted(type.getProperties().filter(isPublic)) : [];
  const text = members.length > 0 ? '' : `: ${textOf(type, indent ? 0 : InTypeAlias)}`;
  console.log(`${indent}${name}${text}`);
  for (const member of members) {
    const mark = member.flags & ts.SymbolFlags.Optional ? '?' : '';
    print(member.name + mark, checker.getTypeOfSymbol(member), `${indent}  `);
  }
}

console.log('# The surface of @millrace/client. `npm run generate` writes this file.');
for (const entry of ENTRIES.client) {
  console.log(`\n## ${entry}\n`);
  const module = checker.getSymbolAtLocation(program.getSourceFile(fileOf(entry)));
  for (const exported of sorted(checker.getExportsOfModule(module))) {
    const { name, flags } = exported;
    if (GENERATED.includes(name)) continue;
    const symbol = flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const value = checker.getTypeOfSymbol(symbol);
    print(
      name,
      symbol.flags & ts.SymbolFlags.Type ? checker.getDeclaredTypeOfSymbol(symbol) : value,
    );
    for (const each of value.getConstructSignatures())
      console.log(`  new ${checker.signatureToString(each)}`);
  }
}
