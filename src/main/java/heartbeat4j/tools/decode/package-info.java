/** {@code ha decode}, which inspects captured packets. */
package heartbeat4j.tools.decode;
