/** {@code ha demo}, a failover between two hosts in namespaces. */
package heartbeat4j.tools.demo;
