/**
 * An error at startup that the operator can fix. Its message is one line that says how;
 * `runProgram` prints only this line and exits with 1. API callers never see it, so it has no code.
 */
export class StartRefused extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = new.target.name;
  }
}

/** An environment variable has an invalid value. */
export class SettingInvalid extends StartRefused {
  constructor(
    readonly variable: string,
    expectation: string,
  ) {
    super(`${variable} ${expectation}.`);
  }
}
