package io.raftkv.server.config;

import io.raftkv.common.command.SimilarWord;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Refuses environment variables that begin like those of flags but do not match any, such as misspelt ones. Otherwise
 * the server would run without a limit that the operator intended to set.
 */
final class UnknownVariables {

    /** Used by the scripts and by {@code kvctl}, which may share an environment with the server. */
    private static final Set<String> OF_OTHERS = Set.of(
            "RAFTKV_JAVA_OPTS",
            "RAFTKV_CORE_CLASSES",
            "RAFTKV_HOME",
            "RAFTKV_ENDPOINTS",
            "RAFTKV_KEYSPACE",
            "RAFTKV_CACERT",
            "RAFTKV_CERT",
            "RAFTKV_KEY",
            "RAFTKV_USER",
            "RAFTKV_PASSWORD");

    private static final Pattern OF_KUBERNETES =
            Pattern.compile(".*_SERVICE_(HOST|PORT)(_.*)?|(RAFTKV|ETCD)(_.*)?_PORT(_[0-9]+_(TCP|UDP|SCTP)(_.*)?)?");

    private UnknownVariables() {}

    /**
     * Refuses the first unknown variable, in alphabetical order.
     *
     * @param variables the environment's, those of other programs included
     * @param flags all flags
     * @throws StartRefusedException if there is one; the message contains the most similar known variable
     */
    static void refuse(Collection<String> variables, Collection<String> flags) {
        var known = flags.stream().map(FlagDefaults::variableOf).collect(Collectors.toCollection(TreeSet::new));
        for (var variable : new TreeSet<>(variables)) {
            if (variable.startsWith(FlagDefaults.ENVIRONMENT_PREFIX)
                    && !known.contains(variable.replaceFirst("_" + FlagDefaults.EXPERIMENTAL, "_"))
                    && !OF_OTHERS.contains(variable)
                    && !isOfKubernetes(variable)) {
                var hint = SimilarWord.to(variable, known)
                        .map(name -> "Did you mean " + name + "? ")
                        .orElse("");
                throw new StartRefusedException("environment variable " + variable + " does not match any flag. " + hint
                        + "Correct or unset it; see --help");
            }
        }
    }

    /**
     * Whether Kubernetes sets this variable in every container, for a service whose name begins with {@code raftkv} or
     * {@code etcd}.
     */
    static boolean isOfKubernetes(String variable) {
        return OF_KUBERNETES.matcher(variable).matches();
    }
}
