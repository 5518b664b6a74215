/** Thrown by value parsers. The message describes the expected value, and the caller adds the flag or file location. */
export class InvalidValue extends Error {}
