/** The solution of a lesson, adapted to what the reader has done so far. */
class Solution {
    constructor(lesson) {
        this.lesson = lesson;
        this.trial = new Play();
        const {size, actions} = Play.parse(lesson.start);
        this.given = actions.length;
        this.run = {size, mistake: lesson.mistake ?? "", actions: [...actions, ...lesson.solution.split(".")]};
        this.trial.begin(size, this.run.mistake, this.run.actions);
        this.moves = Solution.movesOf(this.trial).slice(this.given);
    }

    /** The actions up to the current moment, with a description of each message in place of its number. */
    static movesOf({actions, views, at}) {
        return actions.slice(0, at).map((action, i) => /^[dlc]/.test(action)
            ? action[0] + Solution.describe(views[i].messages.find(({number}) => number === Number(action.slice(1))))
            : action);
    }

    static describe({kind, from, to, yes, entries}) {
        return ` ${kind} ${from} ${to} ${yes} ${entries?.length}`;
    }

    /**
     * A run that reaches the goal, and the moment {@code at} up to which it is the reader's. If the solution does not work
     * from the current moment, it continues from an earlier one.
     */
    from(play) {
        const made = Solution.movesOf(play);
        for (let back = 0; play.at - back > this.given; back += 1 + Math.floor(back / 4)) {
            const at = play.at - back;
            const run = {size: play.size, mistake: play.mistake, actions: play.actions.slice(0, at)};
            const done = made.slice(this.given, at).reduce((count, move) => count + (move === this.moves[count] ? 1 : 0), 0);
            if (this.reachesGoal(run, this.moves.slice(done)) || (done > 0 && this.reachesGoal(run, this.moves))) {
                return {...run, actions: this.trial.actions, at};
            }
        }
        return {...this.run, at: this.given};
    }

    /** Continues a run with the moves that are possible, and then delivers the remaining messages. */
    reachesGoal({size, mistake, actions}, moves) {
        const trial = this.trial;
        const reaches = action => trial.follow(action) && this.lesson.isDone(trial.view, trial);
        trial.begin(size, mistake, actions);
        for (const move of moves) {
            const message = trial.view.messages.find(sent => Solution.describe(sent) === move.slice(1));
            const isMissing = !message && move[1] === " ";
            if (!isMissing && reaches(message ? move[0] + message.number : move)) {
                return true;
            }
        }
        for (let count = 0; count < 40 && trial.view.messages.length > 0; count++) {
            if (reaches(arrivalOfOldest(trial.view))) {
                return true;
            }
        }
        return false;
    }
}
