/** A lesson's run, divided into a few scenes. Each scene plays its steps by itself, and ends with a text that says what they mean. */
class Story {
    /** The story of a lesson that {@code play} has opened, or null if the lesson has no scenes. */
    static of(lesson, play) {
        if (lesson.isRecorded) {
            return new Story(null, 0, SCENES[lesson.id] ? Story.located(SCENES[lesson.id], play, 0) : Story.fromRemarks(play.views));
        } else if (!SCENES[lesson.id]) {
            return null;
        }
        const {run, given, trial} = new Solution(lesson);
        const scenes = Story.located(SCENES[lesson.id], trial, given);
        return scenes.every(({at}) => at > 0) ? new Story(run, given, scenes) : null; // a student's core may take another course
    }

    /** Finds the moment at which each scene ends, or -1. The last scene ends with the run. */
    static located(scenes, play, start) {
        let at = start;
        return scenes.map(([end, text], i) => {
            const from = at;
            at = play.views.findIndex((view, moment) => moment > from
                && (typeof end === "string" ? play.titleOf(moment).includes(end) : end(view)));
            return {at: at > 0 && i === scenes.length - 1 ? play.actions.length : at, text};
        });
    }

    /** A scenario announces each of its parts, and confirms what they have led to. */
    static fromRemarks(views) {
        const scenes = [];
        views.slice(1).forEach((view, i) => {
            // A summary comes after the failures that have happened within it.
            if (((view.said || view.isInSummary) && !views[i].isInSummary) || scenes.length === 0) {
                scenes.push({text: ""});
            }
            const scene = scenes.at(-1);
            scene.at = i + 1;
            scene.text = [scene.text, view.said ?? "", ...(view.confirmed ?? []).map(claim => `✓ ${claim}.`)].join(" ").trim();
        });
        return scenes.filter(({text}) => text !== "");
    }

    /** {@code run} is null for a recording. {@code start} is the moment before the first scene. */
    constructor(run, start, scenes) {
        this.run = run;
        this.start = start;
        this.scenes = scenes;
    }

    /** The number of the scene to which a moment belongs, from 1; 0 before the first. */
    numberAt(at) {
        return at <= this.start ? 0 : this.scenes.findIndex(scene => scene.at >= at) + 1;
    }

    /** The first end of a scene after a moment. */
    endAfter(at) {
        return this.scenes.find(scene => scene.at > at)?.at;
    }

    /** The last end of a scene before a moment, or else the start. */
    endBefore(at) {
        return this.scenes.findLast(scene => scene.at < at)?.at ?? this.start;
    }

    /** Whether all that has happened up to the current moment is part of this story. */
    continues({size, mistake, actions, at}) {
        return size === this.run.size && mistake === this.run.mistake
            && actions.slice(0, at).every((action, i) => action === this.run.actions[i]);
    }
}
