const UNTRUSTED = /SELF_SIGNED_CERT|^UNABLE_TO_(?:GET_ISSUER_CERT|VERIFY_LEAF_SIGNATURE)/;

/** A sentence to append to a message if Node's error code means an unknown authority, or nothing. */
export const certificateAdvice = (code: string, setting = 'NODE_EXTRA_CA_CERTS'): string =>
  UNTRUSTED.test(code) ? ` To trust a private authority, set ${setting}.` : '';
