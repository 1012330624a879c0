"""Who may use a topic and its subscriptions."""

import json

import pytest
import wires
from identities import policy, service, signer
from wires import code_of

ON_SUBSCRIPTIONS = {
    "GetSubscriptionAttributes": {},
    "SetSubscriptionAttributes": {"AttributeName": "RawMessageDelivery", "AttributeValue": "true"},
    "Unsubscribe": {},
}


def user(name, *documents):
    iam = service()
    iam.CreateUser(UserName=name)
    for number, document in enumerate(documents):
        iam.PutUserPolicy(UserName=name, PolicyName=f"p{number}", PolicyDocument=document)
    return signer(iam, name)


def topic_policy(topic, effect, principal):
    statement = {"Effect": effect, "Principal": {"AWS": principal}, "Action": "SNS:*", "Resource": topic}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


@pytest.fixture
def topic(unique):
    return wires.Aws().sns.CreateTopic(Name=unique)["TopicArn"]


def test_the_default_policy_allows_nothing_to_a_user(topic, unique):
    sns = user(unique).sns
    assert code_of(sns.Publish, TopicArn=topic, Message="m") == "AuthorizationError"
    assert code_of(sns.SetTopicAttributes, TopicArn=topic, AttributeName="DisplayName") == "AuthorizationError"
    assert code_of(sns.DeleteTopic, TopicArn=topic) == "AuthorizationError"
    assert "MessageId" in user(f"{unique}-allowed", policy("sns:Publish", resource=topic)).sns.Publish(
        TopicArn=topic, Message="m"
    )


@pytest.mark.parametrize("operation", ON_SUBSCRIPTIONS)
def test_a_deny_in_the_policy_of_the_topic_holds_for_its_subscriptions(topic, unique, operation):
    sns = user(unique, policy("sns:*")).sns
    denial = topic_policy(topic, "Deny", f"arn:aws:iam::{wires.ACCOUNT}:user/{unique}")
    wires.Aws().sns.SetTopicAttributes(TopicArn=topic, AttributeName="Policy", AttributeValue=denial)
    arguments = {"SubscriptionArn": f"{topic}:11111111-2222-4333-8444-555555555555", **ON_SUBSCRIPTIONS[operation]}
    assert code_of(getattr(sns, operation), **arguments) == "AuthorizationError"
