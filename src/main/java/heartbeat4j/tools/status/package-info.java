/** {@code ha status} and {@code ha explain}. */
package heartbeat4j.tools.status;
