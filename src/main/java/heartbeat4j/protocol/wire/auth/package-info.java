/** The keys of authkeys and packet signatures. */
package heartbeat4j.auth;
