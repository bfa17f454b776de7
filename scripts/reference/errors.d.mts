export function errorsPage(): string;
