/** {@code ha history}, which shows the events of all nodes in one order. */
package heartbeat4j.tools.history;
