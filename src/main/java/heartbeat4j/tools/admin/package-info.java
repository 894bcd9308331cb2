/** The commands that change the cluster, such as {@code ha move} and {@code ha fence}. */
package heartbeat4j.tools.admin;
