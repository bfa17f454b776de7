/** Above this luminance, black text has more contrast than white. */
const LIGHT = 0.179;
const WEIGHTS = [0.2126, 0.7152, 0.0722];

/** Black or white, whichever reads better on a colour `#rrggbb`. Follows WCAG 2. */
function textOn(colour: string): string {
  const luminance = WEIGHTS.reduce((sum, weight, index) => {
    const value = Number.parseInt(colour.slice(1 + index * 2, 3 + index * 2), 16) / 255;
    return sum + weight * (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  }, 0);
  return luminance > LIGHT ? '#000000' : '#ffffff';
}

/** Gives the page a company's colour, `#rrggbb`. styles/tokens.css derives readable shades. */
export function setAccent(colour: string): void {
  const { style, dataset } = document.documentElement;
  style.setProperty('--brand', colour);
  style.setProperty('--on-brand', textOn(colour));
  dataset['branded'] = '';
}
