/** Line ends. Git for Windows checks files out with CRLF, which must change no result. */

/** Replaces each CRLF by LF. */
export const withLf = (text: string): string => text.replaceAll("\r\n", "\n");
