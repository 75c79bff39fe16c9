package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.sim.internal.RepeatedRun;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.raft.sim.Trace;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/** One call of a test method in the simulation, with one seed. */
final class SeedInvocation implements TestTemplateInvocationContext, ParameterResolver, InvocationInterceptor {

    private final ClusterTest settings;
    private final SimulatedTest test;
    private final AtomicBoolean failed;

    SeedInvocation(ClusterTest settings, long seed, AtomicBoolean failed) {
        this.settings = settings;
        this.test = new SimulatedTest(settings, Variant.of(seed), SimulatedRun.usualTrace());
        this.failed = failed;
    }

    @Override
    public String getDisplayName(int invocation) {
        return "seed " + test.seed();
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == SimulatedTest.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return test;
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        Throwable thrown = null;
        try {
            test.doAsTheAnnotationSays();
            invocation.proceed();
        } catch (TestAbortedException assumption) {
            test.release();
            throw assumption;
        } catch (Throwable e) {
            thrown = e;
        }
        Judgement judgement = test.judge(thrown, method.getExecutable());
        if (!judgement.isGood()) {
            failed.set(true);
            Judgement smallest = new VariantShrinker(
                            settings,
                            test.seed(),
                            judgement,
                            variant -> again(method, variant, SimulatedRun.usualTrace()))
                    .find();
            throw new Failure(settings, test.seed(), context, variant -> runTrace(method, variant))
                    .of(judgement, smallest, thrown);
        }
    }

    private RunTrace runTrace(ReflectiveInvocationContext<Method> method, Variant variant) {
        return new RepeatedRun(trace -> {
            var _ = again(method, variant, trace);
        });
    }

    private Judgement again(ReflectiveInvocationContext<Method> method, Variant variant, Trace trace) {
        var other = new SimulatedTest(settings, variant, trace);
        Object[] arguments = method.getArguments().stream()
                .map(argument -> argument == test ? other : argument)
                .toArray();
        Throwable thrown = null;
        try {
            other.doAsTheAnnotationSays();
            var _ = ReflectionSupport.invokeMethod(
                    method.getExecutable(), method.getTarget().orElse(null), arguments);
        } catch (TestAbortedException assumption) {
            other.release();
            var aborted = new Finding("the test", new Verdict.Unknown(String.valueOf(assumption.getMessage())));
            return new Judgement(List.of(aborted), new History(List.of()), Schedule.NONE, variant);
        } catch (Throwable e) {
            thrown = e;
        }
        return other.judge(thrown, method.getExecutable());
    }
}
