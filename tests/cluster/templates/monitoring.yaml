Transform: AWS::SecretsManager-2024-09-16
Parameters:
  Run: {Type: String, AllowedValues: [first, second]}
Conditions:
  IsFirst: !Equals [!Ref Run, first]
Resources:
  Alerts:
    Type: AWS::SNS::Topic
    Properties:
      DisplayName: !Ref Run
      Subscription: [{Protocol: lambda, Endpoint: !Sub 'arn:aws:lambda:us-east-1:000000000000:function:${Run}'}]
      Tags: [{Key: !Ref Run, Value: a}]
  Publishers:
    Type: AWS::SNS::TopicPolicy
    Properties:
      Topics: [!Ref Alerts]
      PolicyDocument:
        Version: 2012-10-17
        Statement: {Sid: !Ref Run, Effect: Allow, Principal: {Service: events.amazonaws.com}, Action: 'sns:Publish', Resource: !Ref Alerts}
  Pager:
    Type: AWS::SNS::Subscription
    Properties:
      TopicArn: !Ref Alerts
      Protocol: lambda
      Endpoint: arn:aws:lambda:us-east-1:000000000000:function:pager
      FilterPolicy: {run: [!Ref Run], load: [{numeric: ['>', 0.50]}]}
  Unconfirmed:
    Type: AWS::SNS::Subscription
    Properties: {TopicArn: !Ref Alerts, Protocol: http, Endpoint: 'http://ann:hush@127.0.0.1:1/'}
  Bus:
    Type: AWS::Events::EventBus
    Properties:
      Name: audit
      Description: !Ref Run
      Policy:
        Version: 2012-10-17
        Statement:
          - {Sid: !Ref Run, Effect: Allow, Principal: {AWS: '444455556666'}, Action: 'events:PutEvents', Resource: 'arn:aws:events:us-east-1:000000000000:event-bus/audit'}
      Tags: [{Key: !Ref Run, Value: a}]
  Changes:
    Type: AWS::Events::Rule
    Properties:
      Name: changes
      EventBusName: !GetAtt Bus.Arn
      Description: !If [IsFirst, kept, !Ref 'AWS::NoValue']
      EventPattern: {source: [!Ref Run]}
      Targets:
        - {Id: !Ref Run, Arn: !Ref Alerts, RetryPolicy: {MaximumRetryAttempts: '3'}}
        - {Id: shaped, Arn: !Ref Alerts, InputPath: !If [IsFirst, $.detail, !Ref 'AWS::NoValue']}
      Tags: [{Key: !Ref Run, Value: a}]
  Expiry:
    Type: AWS::CloudWatch::Alarm
    Properties:
      AlarmName: expiry
      AlarmActions: [!Ref Alerts]
      Namespace: AWS/KMS
      MetricName: SecondsUntilKeyMaterialExpiration
      Dimensions: [{Name: Z, Value: z}, {Name: KeyId, Value: !Ref Run}]
      Statistic: Minimum
      Period: '60'
      EvaluationPeriods: 1
      Threshold: !If [IsFirst, 1, 2.5]
      ComparisonOperator: LessThanThreshold
      Tags: [{Key: !Ref Run, Value: a}]
  Trail:
    Type: AWS::CloudTrail::Trail
    Properties:
      TrailName: audit
      S3BucketName: !Ref Run
      IsLogging: !If [IsFirst, true, false]
      EnableLogFileValidation: true
      EventSelectors: [{ReadWriteType: !If [IsFirst, WriteOnly, All]}]
      Tags: [{Key: !Ref Run, Value: a}]
  Fn::ForEach::Parameters:
    - Use
    - [Shared, Open]
    - ${Use}: {Type: AWS::SSM::Parameter, Properties: {Name: !Ref Use, Type: String, Tier: Advanced, Value: v}}
  Share:
    Type: AWS::RAM::ResourceShare
    Properties:
      Name: shared
      ResourceArns: [!Sub 'arn:aws:ssm:us-east-1:000000000000:parameter/${Shared}']
      Principals: [!If [IsFirst, '444455556666', '777788889999']]
      Tags: [{Key: !Ref Run, Value: a}]
  Readers:
    Type: AWS::SSM::ResourcePolicy
    Properties:
      ResourceArn: !Sub arn:aws:ssm:us-east-1:000000000000:parameter/${Open}
      Policy:
        Version: 2012-10-17
        Statement:
          - Effect: Allow
            Principal: {AWS: !If [IsFirst, '444455556666', '777788889999']}
            Action: [ssm:DescribeParameters, ssm:GetParameter, ssm:GetParameters]
            Resource: !Sub arn:aws:ssm:us-east-1:000000000000:parameter/${Open}
  Login: {Type: AWS::SecretsManager::Secret, Properties: {Name: login, SecretString: '{}'}}
  Rotation:
    Type: AWS::SecretsManager::RotationSchedule
    Properties:
      SecretId: !Ref Login
      HostedRotationLambda: {RotationType: PostgreSQLSingleUser, ExcludeCharacters: '/@"'}
      RotationRules: {AutomaticallyAfterDays: 7}
      RotateImmediatelyOnUpdate: false
Outputs:
  Rule: {Value: !Ref Changes}
  Alarm: {Value: !GetAtt Expiry.Arn}
