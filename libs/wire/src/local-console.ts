/** The name of the token in the link with which `synod dev` signs its owner in to the console. */
export const LOCAL_CONSOLE_TOKEN_NAME = 'local-console';
