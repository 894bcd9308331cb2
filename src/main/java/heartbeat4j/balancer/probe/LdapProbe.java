package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ReceivePattern;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.protocol.model.Utf8Text;
import java.util.Hashtable;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.InitialDirContext;
import javax.naming.directory.SearchControls;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.LdapName;

/** The LDAP health check: searches for one entry. */
final class LdapProbe {
  private LdapProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets sockets) throws NamingException {
    return ScopedValue.where(CurrentSockets.CURRENT, sockets).call(() -> searchEntry(check));
  }

  @SuppressWarnings("BanJNDI") // No attribute is asked for, so there is nothing to deserialize.
  private static ProbeOutcome searchEntry(Exchange check) throws NamingException {
    InitialDirContext context = new InitialDirContext(jndiEnvironment(check));
    try {
      SearchControls controls = new SearchControls();
      controls.setSearchScope(SearchControls.OBJECT_SCOPE);
      controls.setReturningAttributes(new String[] {"1.1"});
      NamingEnumeration<SearchResult> entries =
          context.search(new LdapName(check.request()), "(objectClass=*)", controls);
      if (!entries.hasMore()) {
        return ProbeOutcome.failure("no entry \"" + check.request() + '"');
      }
      String name = entries.next().getNameInNamespace();
      String wanted = check.receive().orElse("");
      return ReceivePattern.containsMatch(wanted, name)
          ? ProbeOutcome.success("entry \"" + name + '"')
          : ProbeOutcome.failure(
              Cause.MISMATCH,
              "entry \"%s\" does not match \"%s\"".formatted(name, Utf8Text.decode(wanted)));
    } catch (NameNotFoundException _) {
      return ProbeOutcome.failure("no entry \"" + check.request() + '"');
    } finally {
      context.close();
    }
  }

  @SuppressWarnings("JdkObsolete") // JNDI requires a Hashtable.
  private static Hashtable<String, String> jndiEnvironment(Exchange check) {
    Credentials credentials = check.credentials();
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.ldap.LdapCtxFactory");
    environment.put(Context.PROVIDER_URL, "ldap://" + check.server());
    environment.put("java.naming.ldap.factory.socket", CurrentSockets.class.getName());
    // Longer than the check's timeout. Without a value JNDI does not use the socket factory.
    environment.put("com.sun.jndi.ldap.connect.timeout", "" + 2 * check.timeout().toMillis());
    if (credentials.login().isEmpty() || credentials.password().isEmpty()) {
      environment.put(Context.SECURITY_AUTHENTICATION, "none");
    } else {
      environment.put(Context.SECURITY_AUTHENTICATION, "simple");
      environment.put(Context.SECURITY_PRINCIPAL, credentials.login());
      environment.put(Context.SECURITY_CREDENTIALS, credentials.password());
    }
    return environment;
  }
}
