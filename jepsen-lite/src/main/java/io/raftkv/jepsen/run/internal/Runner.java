package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.World;
import java.util.ArrayList;

/** The course of a run, which is the same in every {@link World}. */
public final class Runner {

    private Runner() {}

    /** Runs the plan of a new world. Returns when everything that the world has started is gone. */
    public static TestResult run(World world) {
        Plan plan = world.plan();
        var findings = new ArrayList<Finding>();
        Runnable steps = () -> {
            world.runClientsAndFaults();
            world.heal();
            world.checkRecovery(findings);
        };
        try {
            if (world.setUp(findings) && world.attempt(steps, findings)) {
                Verdict happened = Examination.happened(world.history(), plan.schedule(), world::hasStruck);
                world.judge(Examination.both(happened, Examination.asPlanned(plan, world.idleClients())), findings);
                if (!Examination.hadPowerLoss(plan.spec(), plan.schedule(), world::hasStruck)) {
                    findings.replaceAll(Runner::withoutPowerLoss);
                }
            }
        } finally {
            world.tearDown(findings);
        }
        return new TestResult(plan.spec(), plan.schedule(), world.history(), findings);
    }

    private static Finding withoutPowerLoss(Finding finding) {
        return finding.check().equals(DurabilityChecker.NAME) && finding.verdict() instanceof Verdict.Valid(var text)
                ? new Finding(finding.check(), new Verdict.Valid(text + "; power loss was not tested"))
                : finding;
    }
}
