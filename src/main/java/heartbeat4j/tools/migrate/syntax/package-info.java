/** The preprocessor, lexer and block parser for keepalived.conf. */
package heartbeat4j.tools.migrate.syntax;
