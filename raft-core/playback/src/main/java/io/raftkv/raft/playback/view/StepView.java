package io.raftkv.raft.playback.view;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.world.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A step of a server as the page shows it: the input, the rules that were applied, and what clients are told. */
final class StepView {

    private StepView() {}

    static Map<String, Object> of(Step step) {
        var view = new LinkedHashMap<String, Object>();
        view.put("server", step.server());
        if (step.inputs().getFirst() instanceof Input.MessageReceived(var message)) {
            view.put("message", MessageView.of(message));
        }
        view.put("rules", step.effects().rules().stream().map(Enum::name).toList());
        view.put("answers", answers(step.effects()));
        return view;
    }

    private static List<String> answers(Effects effects) {
        var answers = new ArrayList<String>();
        for (Effects.GrantedRead read : effects.grantedReads()) {
            answers.add("The read is served as soon as entry " + read.readIndex() + " is applied.");
        }
        for (Effects.Refused refused : effects.refusals()) {
            answers.add(
                    switch (refused) {
                        case Effects.Refused.ProposalRefused(long ignored, var why) ->
                            "The request is refused: " + why.name() + ".";
                        case Effects.Refused.ReadRefused(long ignored, var why) ->
                            "The read is refused: " + why.name() + ".";
                    });
        }
        return answers;
    }
}
