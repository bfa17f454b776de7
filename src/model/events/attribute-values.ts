/** Value rules of CloudEvents' types (CloudEvents 1.0.2, section "Type System"). */

const isControl = (code: number): boolean => code < 0x20 || (code >= 0x7f && code <= 0x9f);

const isNonCharacter = (codePoint: number): boolean =>
  (codePoint & 0xfffe) === 0xfffe || (codePoint >= 0xfdd0 && codePoint <= 0xfdef);

/** Whether a string has no control character, no lone surrogate and no Unicode non-character. */
export const isPlainText = (text: string): boolean => {
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index);
    if (unit < 0x7f) {
      if (unit < 0x20) return false;
      continue;
    }
    const point = text.codePointAt(index) ?? unit;
    if (isControl(point) || isNonCharacter(point)) return false;
    if (point > 0xffff) index += 1;
    else if (point >= 0xd800 && point <= 0xdfff) return false;
  }
  return true;
};

// These patterns repeat only character classes: a repeated group overflows V8's stack on long
// texts.
const invalidInUri = /[^\w\-.~:/?#[\]@!$&'()*+,;=%]|%(?![\dA-Fa-f]{2})/;

/** Whether a text has only characters of URIs. */
export const hasUriCharacters = (text: string): boolean => text !== '' && !invalidInUri.test(text);

const inName = String.raw`\w\-.~!$&'()*+,;=%`;
const inPath = String.raw`${inName}:@/`;
const scheme = String.raw`[A-Za-z][A-Za-z\d+.-]*:`;
const host = String.raw`\[[\dA-Fa-f:.]+\]|[${inName}]*`;
const authority = String.raw`//(?:[${inName}:]*@)?(?:${host})(?::\d*)?(?=[/?#]|$)`;

/** Without a scheme, the first segment must not contain a colon. */
const uriReference = new RegExp(
  String.raw`^(?:${scheme}|(?![^/?#]*:))(?:${authority}|(?!//))[${inPath}]*` +
    String.raw`(?:\?[${inPath}?]*)?(?:#[${inPath}?]*)?$`,
);
const startsWithScheme = new RegExp(`^${scheme}`);

/** Whether a text is a non-empty URI-reference (RFC 3986, section 4.1). */
export const isUriReference = (text: string): boolean =>
  hasUriCharacters(text) && uriReference.test(text);

/** Whether a text is an absolute URI, with or without a fragment (RFC 3986, section 3). */
export const isUri = (text: string): boolean => startsWithScheme.test(text) && isUriReference(text);

/** Whether a number is a CloudEvents Integer: signed, 32 bits. */
export const isInteger = (value: number): boolean => (value | 0) === value && !Object.is(value, -0);
