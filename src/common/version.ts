/** The version of this project. A test compares it with package.json. */
export const VERSION = '0.5.0';
