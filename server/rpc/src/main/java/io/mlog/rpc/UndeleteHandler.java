package io.mlog.rpc;

import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ReadKeptFiles;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.UndeleteTopic;

/** Passes the requests about kept data to their service. */
record UndeleteHandler(UndeleteService service) {
    void addTo(RequestHandlers requests) {
        requests.on(
                ListDeletedTopics.Request.class,
                (request, call) ->
                        call.continueWhenDone(
                                service.list(request, call.caller()), call::answerIfRoom));
        requests.on(
                UndeleteTopic.Request.class,
                (request, call) ->
                        call.answerWhenDone(
                                service.undelete(request, call.caller()), response -> response));
        requests.on(
                DiscardDeletedTopics.Request.class,
                (request, call) ->
                        call.answerWhenDone(
                                service.discard(request, call.caller()), response -> response));
        requests.on(
                SurveyKeptFiles.Request.class,
                (request, call) ->
                        call.continueWhenDone(service.survey(request), call::answerIfRoom));
        requests.on(
                ReadKeptFiles.Request.class,
                (request, call) ->
                        call.continueWhenDone(service.read(request), call::answerIfRoom));
        requests.on(
                ChangeKeptFiles.Request.class,
                (request, call) ->
                        call.answerWhenDone(service.change(request), response -> response));
    }
}
