package heartbeat4j.director.probe;

import heartbeat4j.director.model.FileText;
import heartbeat4j.director.model.ReceivePattern;
import heartbeat4j.director.model.ServerCheck.Account;
import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.probe.ProbeRunner.Found;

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

    static Found look(Talk talk, ProbeSockets sockets) throws NamingException {
        return ScopedValue.where(CurrentSockets.LOOK, sockets).call(() -> look(talk));
    }

    @SuppressWarnings("BanJNDI") // No attribute is asked for, so there is nothing to deserialize.
    private static Found look(Talk talk) throws NamingException {
        InitialDirContext context = new InitialDirContext(environment(talk));
        try {
            SearchControls one = new SearchControls();
            one.setSearchScope(SearchControls.OBJECT_SCOPE);
            one.setReturningAttributes(new String[] {"1.1"});
            NamingEnumeration<SearchResult> entries =
                    context.search(new LdapName(talk.request()), "(objectClass=*)", one);
            if (!entries.hasMore()) {
                return Found.bad("no entry \"" + talk.request() + '"');
            }
            String name = entries.next().getNameInNamespace();
            String wanted = talk.receive().orElse("");
            return ReceivePattern.find(wanted, name)
                    ? Found.good("entry \"" + name + '"')
                    : Found.bad(
                            "entry \"%s\" does not match \"%s\""
                                    .formatted(name, FileText.decoded(wanted)));
        } catch (NameNotFoundException _) {
            return Found.bad("no entry \"" + talk.request() + '"');
        } finally {
            context.close();
        }
    }

    @SuppressWarnings("JdkObsolete") // JNDI requires a Hashtable.
    private static Hashtable<String, String> environment(Talk talk) {
        Account account = talk.account();
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.ldap.LdapCtxFactory");
        environment.put(Context.PROVIDER_URL, "ldap://" + talk.server());
        environment.put("java.naming.ldap.factory.socket", CurrentSockets.class.getName());
        // Longer than the check's timeout. Without a value JNDI does not use the socket factory.
        environment.put("com.sun.jndi.ldap.connect.timeout", "" + 2 * talk.timeout().toMillis());
        if (account.login().isEmpty() || account.password().isEmpty()) {
            environment.put(Context.SECURITY_AUTHENTICATION, "none");
        } else {
            environment.put(Context.SECURITY_AUTHENTICATION, "simple");
            environment.put(Context.SECURITY_PRINCIPAL, account.login());
            environment.put(Context.SECURITY_CREDENTIALS, account.password());
        }
        return environment;
    }
}
