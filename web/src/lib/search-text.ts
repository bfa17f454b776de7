/** A text of this form is a message id, and not an event's own id. */
export const MESSAGE_ID = /^msg_[a-z2-7]{26}$/;

/** Whether a type's name or description contains a text. */
export const mentions = (each: { type: string; description?: string | null }, text: string) =>
  `${each.type} ${each.description}`.toLowerCase().includes(text.trim().toLowerCase());
