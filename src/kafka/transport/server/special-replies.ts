/** The result of a broadcast's handler if another process has to reply. */
export const NO_REPLY = Symbol('NoReply');

/** A handler's result as JSON in UTF-8. It is sent unchanged, so long numbers keep their digits. */
export class JsonReply {
  constructor(readonly json: Buffer) {}
}
